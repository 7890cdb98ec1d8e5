using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Users generate clients from the protos as they are shipped.</summary>
public sealed class ProtoTests
{
    [Fact]
    public void AdminProtos_ShareOneGoPackage() =>
        Repository.GetFiles("protos", "admin*.proto").Should().NotBeEmpty().And.AllSatisfy(path =>
            File.ReadLines(path).Should().Contain(
                "option go_package = \"github.com/pavandhadge/vectron/shared/proto/placementdriver/admin\";"));
}

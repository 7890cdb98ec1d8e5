using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

public sealed class NodeLogTests
{
    [Fact]
    public void KnownErrorOfAReleasedProgram_IsToleratedOnlyFromThatProgram()
    {
        const string Line = """
            {"@l":"Error","@m":"the call failed","SourceContext":"Grpc.AspNetCore.Server.ServerCallHandler",
             "@x":"System.InvalidOperationException: too late\n   at Microsoft.AspNetCore.Server.Kestrel.Core.Advance"}
            """;

        NodeLog.ParseError(Line, isReleased: true).Should().BeNull();
        NodeLog.ParseError(Line, isReleased: false).Should().Contain("too late");
    }
}

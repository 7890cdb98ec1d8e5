using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

[Collection(nameof(EnvironmentVariables))]
public sealed class CertsEnvironmentTests
{
    [Fact]
    public async Task Create_TakesTheClusterIdFromTheEnvironment_AndIgnoresTheSettingsForCalls()
    {
        using var certs = new CertsDirectory();
        using var environment = new EnvironmentVariables();
        environment.Set("VECTRON_PD_CLUSTER_ID", "7");
        environment.Set("VECTRON_PD_ADDRESS", "no port");
        environment.Set("VECTRON_PD_TLS_CERT", certs["operator-anna.pem"]);
        await certs.PrepareAsync("create-ca");

        var run = await certs.RunAsync("create-operator anna");

        run.Output.Should().Contain("vectron://7/operator/anna");
    }
}

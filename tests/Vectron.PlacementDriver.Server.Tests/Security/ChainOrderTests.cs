using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Secret stores write the certificates of a chain in any order.</summary>
public sealed class ChainOrderTests
{
    [Theory]
    [InlineData("own root middle")]
    [InlineData("middle own")]
    [InlineData("root middle own")]
    [InlineData("root own middle")]
    public async Task NodeAndClient_TakeAChainInAnyOrder(string order)
    {
        await using var root = TestAuthority.Create();
        var node = await IssueAsync(root, "chained-node", "vectron://1/peer/1", order);
        var anna = await IssueAsync(root, "chained-anna", "vectron://1/operator/anna", order);
        await using var server = await SecureServer.StartAsync(
            root,
            new InMemoryReplicationHost(TimeProvider.System),
            options => options with { Tls = new TlsFiles(node, node, root.CertificatePath) });
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [$"localhost:{server.Grpc.Port}"],
            Security = new ClientSecurity { CaFile = root.CertificatePath, CertificateFile = anna, KeyFile = anna },
        });

        var answer = await client.ListCollectionsAsync(new());

        answer.Value.Collections.Should().BeEmpty();
        OperatorCertificate.IsInFile(anna).Should().BeTrue();
    }

    private static async Task<string> IssueAsync(TestAuthority root, string name, string identity, string order)
    {
        var (certificate, key) = await root.IssueChainFilesAsync(name, identity);
        var chain = PemFile.ReadChain(certificate);
        var parts = order.Split(' ').Select(part => part switch
        {
            "own" => chain[0].ExportCertificatePem(),
            "middle" => chain[1].ExportCertificatePem(),
            _ => root.CertificatePem,
        });
        return root.WriteFile($"{name}.all", string.Join('\n', parts.Prepend(await File.ReadAllTextAsync(key))));
    }
}

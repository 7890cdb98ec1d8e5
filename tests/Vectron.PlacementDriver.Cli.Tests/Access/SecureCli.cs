using Vectron.PlacementDriver.Cli.Tests.Certificates;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Access;

/// <summary>Runs the command line against a node with TLS, whose credentials the command line has made.</summary>
internal sealed class SecureCli : IAsyncDisposable
{
    private RunningServer? server;

    public CertsDirectory Certs { get; } = new();

    /// <summary>Starts the node. The operator anna has a certificate, and the viewer tom a token.</summary>
    public async Task StartAsync(InMemoryReplicationHost replication, TimeProvider time)
    {
        await Certs.PrepareAsync("create-ca", "create-node 1 127.0.0.1", "create-operator anna");
        (await CreateTokenAsync("viewer", "tom")).ExitCode.Should().Be(0);
        server = await SecureListener.StartAsync(replication, time, Certs.FullName);
        await Eventually.TrueAsync(() => replication.Current.Identity is not null);
    }

    public Task<CliRun> CreateTokenAsync(params string[] arguments) =>
        InProcessCli.RunAsync(["access", "create-token", .. arguments, "--dir", Certs.FullName]);

    /// <summary>Runs a command, whose words are separated by spaces, with a certificate's or a token's file.</summary>
    public Task<CliRun> RunAsync(string file, string line)
    {
        string[] credential = file.EndsWith(".token", StringComparison.Ordinal)
            ? ["--token-file", Certs[file]]
            : ["--cert", Certs[file], "--key", Certs[file]];
        string[] node = ["--address", server!.Grpc.Authority, "--ca", Certs["ca.pem"], "--timeout", "1m"];
        return InProcessCli.RunAsync([.. line.Split(' '), .. credential, .. node]);
    }

    public async Task<CliRun> ShouldExitAsync(ExitCode code, string file, string line)
    {
        var run = await RunAsync(file, line);
        run.ExitCode.Should().Be((int)code, $"{file} ran '{line}': {run}");
        return run;
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            await server.DisposeAsync();
        }

        Certs.Dispose();
    }
}

using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Tests that a usage error says which command-line option is wrong. No running driver is needed.</summary>
public sealed class UsageErrorTests : IAsyncLifetime
{
    private readonly TestAuthority authority = TestAuthority.Create();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Fact]
    [Trait("Category", "Long")]
    public async Task Run_WithoutTlsAgainstATlsServer_SuggestsTheCaOption()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var certificate = authority.IssueCertificate("vectron://1/peer/1");
        var serverTask = ServeTlsAsync(listener, certificate);

        var run = await InProcessCli.RunAsync("status", "--address", $"{listener.LocalEndpoint}", "--timeout", "3s");

        listener.Stop();
        await serverTask;
        run.ExitCode.Should().Be((int)ExitCode.Unreachable);
        run.Errors.TrimEnd().Should().EndWith("if the driver runs with TLS, specify --ca");
    }

    [Theory]
    [InlineData("--cert and --key go together", "--ca", "ca.pem", "--cert", "anna.pem")]
    [InlineData("--cert and --key go together", "--ca", "ca.pem", "--key", "anna.key")]
    [InlineData("give --ca", "--cert", "anna.pem", "--key", "anna.key")]
    [InlineData("empty.pem holds no certificate in PEM form", "--ca", "empty.pem")]
    [InlineData("two.token must hold one token", "--ca", "ca.pem", "--token-file", "two.token")]
    [InlineData("bert.key does not hold the unencrypted private key of", "--ca", "ca.pem", "--cert", "anna.pem", "--key", "bert.key")]
    public async Task Run_WithUnusableCredentialFiles_FailsImmediatelyWithUsageError(string expected, params string[] options)
    {
        authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        authority.IssueCertificateFiles("bert", "vectron://1/operator/bert");
        authority.WriteFile("empty.pem", "");
        authority.WriteFile("two.token", "first\nsecond\n");
        var resolvedOptions = options.Select(argument => argument.StartsWith('-') ? argument : Path.Combine(authority.Directory, argument));

        var run = await InProcessCli.RunAsync([.. resolvedOptions.Prepend("status"), "--address", "localhost:1", "--timeout", "30s"]);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().StartWith("vectron-pd: ").And.Contain(expected).And.NotContain("KeyFile");
    }

    [Theory]
    [InlineData("shard is 'abc', but must be a whole number", "explain", "abc")]
    [InlineData("--worker is '-1', which is too small", "shards", "--worker", "-1")]
    [InlineData("--dimension is '3.5', but must be a whole number", "collections", "create", "docs", "--dimension", "3.5")]
    [InlineData("specify the workers by their ids, or with --zone", "can-stop")]
    [InlineData("--limit is 0, must be at least 1", "history", "--limit", "0")]
    [InlineData("--since is 'soon', must be an age like 90m", "history", "--since", "soon")]
    [InlineData("--until is before --since", "history", "--since", "1h", "--until", "2h")]
    [InlineData("/nowhere/saved cannot be written: its folder does not exist", "backup", "/nowhere/saved")]
    [InlineData("'max_workers=5\\r' must be name=value", "settings", "set", "max_workers=5\r")]
    public async Task Run_WithAnInvalidValue_NamesTheArgumentWithoutDotNetTypeNames(string expected, params string[] arguments)
    {
        var run = await InProcessCli.RunAsync([.. arguments, "--address", "localhost:1"]);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain(expected).And.NotContain("System.");
    }

    [Theory]
    [InlineData("vectron-pd scheduling pause re", "repair", "rebalance")]
    [InlineData("vectron-pd scheduling resume a", "all")]
    [InlineData("vectron-pd settings set ", "")]
    public async Task TabCompletion_WithoutADriver_OffersBuiltInValues(string commandLine, params string[] expected)
    {
        var run = await InProcessCli.RunAsync($"[suggest:{commandLine.Length}]", $"{commandLine}");

        run.Errors.Should().BeEmpty();
        run.Output.Split('\n', StringSplitOptions.TrimEntries).Should().Contain(expected);
    }

    // Acts like the first release's listener: starts a TLS handshake, and closes the connection if the client does not
    // speak TLS.
    private static async Task ServeTlsAsync(TcpListener listener, X509Certificate2 certificate)
    {
        try
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync();
                await using var tls = new SslStream(client.GetStream());
                try
                {
                    await tls.AuthenticateAsServerAsync(certificate);
                }
                catch (Exception exception) when (exception is AuthenticationException or IOException)
                {
                }
            }
        }
        catch (Exception listenerStopped) when (listenerStopped is SocketException or ObjectDisposedException or InvalidOperationException)
        {
        }
    }
}

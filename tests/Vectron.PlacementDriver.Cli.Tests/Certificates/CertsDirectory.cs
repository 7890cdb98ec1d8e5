using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

/// <summary>A temporary directory in which a test runs <c>vectron-pd certs</c>.</summary>
internal sealed class CertsDirectory : IDisposable
{
    public string FullName { get; } = Directory.CreateTempSubdirectory("vectron-pd-certs-").FullName;

    public string this[string fileName] => Path.Combine(FullName, fileName);

    public void Dispose() => Directory.Delete(FullName, recursive: true);

    /// <summary>Runs a subcommand, whose words are separated by spaces.</summary>
    public Task<CliRun> RunAsync(string line) =>
        InProcessCli.RunAsync(["certs", .. line.Split(' '), "--dir", FullName]);

    /// <summary>Runs subcommands that must succeed.</summary>
    public async Task PrepareAsync(params string[] lines)
    {
        foreach (var line in lines)
        {
            var run = await RunAsync(line);
            run.ExitCode.Should().Be(0, $"{run}");
        }
    }

    /// <summary>Runs a subcommand that must fail, and must change no file.</summary>
    public async Task ShouldRefuseAsync(string line, ExitCode exitCode, string message)
    {
        var before = ReadAll();

        var run = await RunAsync(line);

        run.ExitCode.Should().Be((int)exitCode, $"{run}");
        run.Errors.Should().Contain(message);
        ReadAll().Should().Equal(before);
    }

    /// <summary>Reads a certificate. This throws unless its file also has the matching key.</summary>
    public X509Certificate2 ReadWithKey(string fileName) => X509Certificate2.CreateFromPemFile(this[fileName]);

    /// <summary>Whether a file's certificate leads to a root in <c>ca.pem</c>.</summary>
    public bool IsTrusted(string fileName)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(this["ca.pem"]);
        chain.ChainPolicy.ExtraStore.ImportFromPemFile(this[fileName]);
        return chain.Build(chain.ChainPolicy.ExtraStore[0]);
    }

    private Dictionary<string, string> ReadAll() =>
        Directory.GetFiles(FullName).ToDictionary(path => path, File.ReadAllText);
}

using System.IO.Compression;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class MistakenPathTests
{
    private const string Secret = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg";

    private static readonly string[] SecretForms =
        [$"-----BEGIN PRIVATE KEY-----\n{Secret}\n-----END PRIVATE KEY-----", Secret, $"{Secret}//{Secret}=="];

    [Theory]
    [InlineData("status --ca PATH")]
    [InlineData("status --ca ca.pem --key k.pem --cert PATH")]
    [InlineData("status --ca ca.pem --cert c.pem --key PATH")]
    [InlineData("status --ca ca.pem --token-file PATH")]
    [InlineData("certs create-operator anna --ca-key PATH")]
    [InlineData("certs list --dir PATH")]
    [InlineData("backup check PATH")]
    [InlineData("backup list PATH")]
    [InlineData("restore PATH")]
    public async Task Secret_InPlaceOfAPath_IsNotShown(string command)
    {
        foreach (var secret in SecretForms)
        {
            var run = await RunAsync(command, secret);

            run.ExitCode.Should().NotBe(0);
            run.ToString().Should().NotContain(Secret).And.Contain("takes a file's path");
        }
    }

    [Theory]
    [InlineData("status --ca PATH")]
    [InlineData("status --ca ca.pem --key k.pem --cert PATH")]
    [InlineData("status --ca ca.pem --cert c.pem --key PATH")]
    [InlineData("status --ca ca.pem --token-file PATH")]
    [InlineData("certs create-operator anna --ca-key PATH")]
    public async Task Folder_InPlaceOfAFile_IsCalledAFolder(string command)
    {
        var run = await RunAsync(command, AppContext.BaseDirectory);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain($"{AppContext.BaseDirectory} is a folder, not a file");
    }

    [Theory]
    [InlineData("status --ca PATH", true)]
    [InlineData("status --ca ca.pem --key k.pem --cert PATH", true)]
    [InlineData("status --ca ca.pem --cert c.pem --key PATH", true)]
    [InlineData("status --ca ca.pem --token-file PATH", true)]
    [InlineData("certs create-operator anna --ca-key PATH", true)]
    [InlineData("certs list --dir PATH", false)]
    [InlineData("backup check PATH", false)]
    [InlineData("backup list PATH", false)]
    [InlineData("restore PATH", false)]
    public async Task Passphrase_IsHiddenOnlyInPlaceOfAFileOfTlsOrTokens(string command, bool isHidden)
    {
        const string Passphrase = "Unmasked-Retail7-Dislodge-Gizmo-Clock";

        var run = await RunAsync(command, Passphrase);

        run.ExitCode.Should().NotBe(0);
        run.ToString().Contains(Passphrase, StringComparison.Ordinal).Should().Be(!isHidden);
    }

    [Fact]
    public async Task Secret_InAnUnknownOption_IsNotShown() =>
        (await RunAsync($"status --token={Secret}", "")).Errors
            .Should().Contain("unknown option '--token'").And.NotContain(Secret);

    [Fact]
    public async Task Secret_AsAStrayArgument_IsNotShown() =>
        (await RunAsync("status PATH", Secret)).Errors.Should().Contain("unexpected argument '(hidden)'");

    [Theory]
    [InlineData("http://anna:hunter2@127.0.0.1:{0}")]
    [InlineData("anna:hunter2@127.0.0.1:{0}")]
    [InlineData("ftp://anna:hunter2@127.0.0.1:{0}")]
    public async Task Password_InAnAddress_IsNeitherShownNorSavedForABugReport(string format)
    {
        var address = format.Replace("{0}", $"{FreePorts.Take()}", StringComparison.Ordinal);
        var file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

        var run = await InProcessCli.RunAsync("debug", file, "-a", address, "--timeout", "200ms");

        run.ToString().Should().NotContain("hunter2");
        if (File.Exists(file))
        {
            using var archive = new ZipArchive(new MemoryStream(await File.ReadAllBytesAsync(file)));
            File.Delete(file);
            archive.Entries.Select(entry => new StreamReader(entry.Open()).ReadToEnd())
                .Should().NotContainMatch("*hunter2*");
        }
    }

    [Theory]
    [InlineData("backup PATH")]
    [InlineData("debug PATH")]
    public async Task StandardOutput_ByItsPath_SuggestsTheDash(string command) =>
        (await RunAsync(command, "/dev/stdout")).Errors.Should().Contain("give '-' in place of /dev/stdout");

    private static Task<CliRun> RunAsync(string command, string path) => InProcessCli.RunAsync(
        [.. command.Split(' ').Select(word => word == "PATH" ? path : word), "-a", $"127.0.0.1:{FreePorts.Take()}"]);
}

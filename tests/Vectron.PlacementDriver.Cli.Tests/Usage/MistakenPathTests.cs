using System.IO.Compression;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class MistakenPathTests
{
    private const string Secret = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg";

    private static readonly string[] SecretForms =
        [$"-----BEGIN PRIVATE KEY-----\n{Secret}\n-----END PRIVATE KEY-----", Secret, "hunter2"];

    private static readonly string SomeFile = typeof(MistakenPathTests).Assembly.Location;

    [Theory]
    [InlineData("status --ca PATH", "--ca")]
    [InlineData("status --ca FILE --key FILE --cert PATH", "--cert")]
    [InlineData("status --ca FILE --cert FILE --key PATH", "--key")]
    [InlineData("status --ca FILE --token-file PATH", "--token-file")]
    public async Task Credential_ThatNamesNoFile_IsNotShown(string command, string option)
    {
        foreach (var secret in SecretForms)
        {
            var run = await RunAsync(command, secret);

            run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
            run.ToString().Should().NotContainAny(Secret, secret).And.Contain($"{option} takes a file's path");
        }
    }

    [Theory]
    [InlineData("status --ca PATH")]
    [InlineData("status --ca FILE --key FILE --cert PATH")]
    [InlineData("status --ca FILE --cert FILE --key PATH")]
    [InlineData("status --ca FILE --token-file PATH")]
    [InlineData("certs create-operator anna --ca-key PATH")]
    public async Task Folder_InPlaceOfAFile_IsCalledAFolder(string command)
    {
        var run = await RunAsync(command, AppContext.BaseDirectory);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain($"{AppContext.BaseDirectory} is a folder, not a file");
    }

    [Theory]
    [InlineData("certs list --dir PATH")]
    [InlineData("backup check PATH")]
    [InlineData("backup list PATH")]
    [InlineData("restore PATH")]
    public async Task OtherPath_ThatNamesNoFile_IsShown(string command)
    {
        const string Name = "a8k3j2h1g9f8d7s6a5q4w3e2r1t0y9u8i7o6p5l4";

        var run = await RunAsync(command, Name);

        run.ExitCode.Should().NotBe(0);
        run.Errors.Should().Contain(Name);
    }

    [Fact]
    public async Task Secret_InAnUnknownOption_IsNotShown() =>
        (await RunAsync($"status --token={Secret}", "")).Errors
            .Should().Contain("unknown option '--token'").And.NotContain(Secret);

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

    private static Task<CliRun> RunAsync(string command, string path)
    {
        var words = command.Split(' ').Select(word => word switch { "PATH" => path, "FILE" => SomeFile, _ => word });
        return InProcessCli.RunAsync([.. words, "-a", $"127.0.0.1:{FreePorts.Take()}"]);
    }
}

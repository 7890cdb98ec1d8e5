using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class EntryPointTests
{
    [Fact]
    public async Task Version_PrintsNameAndVersion()
    {
        var (exitCode, output, error) = await RunAsync("-version");

        exitCode.Should().Be(ServerExitCode.Ok);
        output.Should().StartWith("vectron-placementdriver 4.");
        error.Should().BeEmpty();
    }

    [Fact]
    public async Task Help_PrintsEveryFlag()
    {
        var (exitCode, output, _) = await RunAsync("-node-id", "7", "-help");

        exitCode.Should().Be(ServerExitCode.Ok);
        output.Should().Contain("-initial-members").And.Contain("VECTRON_PD_HTTP_ADDR").And.Contain("(default localhost:6001)");
    }

    [Fact]
    public async Task UnknownFlag_PrintsAOneLineErrorWithAHint()
    {
        var (exitCode, output, error) = await RunAsync("-nope");

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        output.Should().BeEmpty();
        error.Should().Be("vectron-placementdriver: unknown flag -nope; 'vectron-placementdriver -help' lists every flag\n");
    }

    [Fact]
    public async Task MisspeltFlag_SuggestsTheCorrectFlag() =>
        (await RunAsync("-datadir", "d")).Error.Should().Contain("unknown flag -datadir (did you mean -data-dir?)");

    [Fact]
    public async Task Start_OnAGoDriverDataDirectory_SuggestsTheImportCommandAndWritesNothing()
    {
        var root = Directory.CreateTempSubdirectory("vectron-pd-go-");
        try
        {
            var goDirectory = root.CreateSubdirectory("node-1/nodehost-1");

            var (exitCode, _, error) = await RunAsync("-data-dir", root.FullName);

            exitCode.Should().Be(ServerExitCode.DataDirectoryRefused);
            error.Should().Contain(goDirectory.FullName).And.Contain("vectron-pd import");
            root.EnumerateFileSystemInfos("*", SearchOption.AllDirectories).Select(entry => entry.Name).Should().BeEquivalentTo("node-1", "nodehost-1");
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task InvalidSettings_PreventStartupAndAreAllListed()
    {
        var (exitCode, _, error) = await RunAsync("-node-id=0", "-max-queue=0");

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        error.Should().StartWith("vectron-placementdriver cannot start, 2 settings are wrong:\n");
    }

    [Fact]
    public async Task HealthCheck_WithNoServerListening_Fails()
    {
        var port = FreePorts.Take();

        var (exitCode, _, error) = await RunAsync("healthcheck", $"-http-addr=127.0.0.1:{port}");

        exitCode.Should().Be(ServerExitCode.Unexpected);
        error.Should().StartWith($"no answer from 127.0.0.1:{port}");
    }

    [Fact]
    public void SyntaxErrorInTheFile_BeforeASecret_DoesNotQuoteIt()
    {
        using var json = new MemoryStream("""{"LogFormat": text, "OtlpEndpoint": "a?key=hunter2"}"""u8.ToArray());
        var failure = Record.Exception(() => new ConfigurationBuilder().AddJsonStream(json).Build());

        failure.ToString().Should().Contain("hunter2");
        EntryPoint.DescribeParseError(failure).Should().Be("line 1: text must be in double quotes");
    }

    private static async Task<(ServerExitCode ExitCode, string Output, string Error)> RunAsync(params string[] args)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var exitCode = await EntryPoint.RunAsync(args, output, Stream.Null, error);
        return (exitCode, output.ToString(), error.ToString());
    }
}

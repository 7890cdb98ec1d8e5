using System.Diagnostics;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class OutputForProgramsTests
{
    // The tool "script" gives the program a terminal, as "docker exec -t" does.
    [LinuxFact("runs the tool script")]
    [Trait("Category", "Long")]
    public async Task Json_ThroughATerminal_HasNoEscapeCodes()
    {
        var folder = Directory.CreateTempSubdirectory("vectron-pd-terminal-");
        try
        {
            var command = $"'{CliProcess.LauncherPath}' '{CliProcess.ProgramPath}' certs create-ca -o json";
            using var process = Process.Start(new ProcessStartInfo("script", ["-qec", command, "/dev/null"])
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment = { ["TERM"] = "xterm" },
            })!;

            var output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();

            output.Should().Contain("\"certificates\"").And.NotContain("\e");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}

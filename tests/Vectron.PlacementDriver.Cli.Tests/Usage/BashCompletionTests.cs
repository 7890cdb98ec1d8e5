using System.Diagnostics;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Runs the completion script in a real bash.</summary>
public sealed class BashCompletionTests
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(1);

    [LinuxTheory("runs a shell script")]
    [InlineData("vectron-pd wor", "worker", "workers")]
    [InlineData("vectron-pd worker ", "confirm", "decommission",
        "disk-lost", "disk-sound", "drain", "maintenance", "remove", "undrain")]
    [InlineData("vectron-pd worker drain --dr", "--dry-run")]
    [InlineData("vectron-pd scheduling pau", "pause")]
    [InlineData("vectron-pd nothing-like-it", "")]
    [Trait("Category", "Long")]
    public async Task Tab_AfterAnUnfinishedLine_OffersValidCompletions(string line, params string[] expected)
    {
        var completions = await CompleteAsync(line);

        completions.Should().BeEquivalentTo(expected.Where(word => word.Length > 0));
    }

    [LinuxFact("runs a shell script")]
    public async Task Run_WithStandardOutputClosed_Succeeds()
    {
        var startInfo = new ProcessStartInfo("bash", ["--noprofile", "--norc", "-c", "\"$DOTNET\" \"$PROGRAM\" completion bash >&-"])
        {
            RedirectStandardError = true,
            Environment = { ["DOTNET"] = CliProcess.LauncherPath, ["PROGRAM"] = CliProcess.ProgramPath },
        };
        using var shell = Process.Start(startInfo)!;
        var errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();

        errors.Should().BeEmpty();
        shell.ExitCode.Should().Be(0);
    }

    // Completes a line as bash does on TAB: defines the vectron-pd command, sources the script, and sets the COMP_
    // variables.
    private static async Task<string[]> CompleteAsync(string line)
    {
        const string Script = """
            vectron-pd() { "$DOTNET" "$PROGRAM" "$@"; }
            source <(vectron-pd completion bash)
            COMP_LINE="$1" COMP_POINT=${#1}
            read -ra COMP_WORDS <<< "$1"
            [[ "$1" == *" " ]] && COMP_WORDS+=("")
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            $(complete -p vectron-pd | sed 's/.*-F \([^ ]*\).*/\1/')
            printf '%s\n' "${COMPREPLY[@]}"
            """;
        var startInfo = new ProcessStartInfo("bash", ["--noprofile", "--norc", "-c", Script, "bash", line])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET"] = CliProcess.LauncherPath, ["PROGRAM"] = CliProcess.ProgramPath },
        };
        using var shell = Process.Start(startInfo)!;
        var output = shell.StandardOutput.ReadToEndAsync();
        var errors = shell.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(ExitTimeout);
        try
        {
            await shell.WaitForExitAsync(timeout.Token);
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }

        (await errors).Should().BeEmpty();
        return (await output).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}

using System.Diagnostics;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>
/// A shell script in <c>Sessions</c> that sets up a cluster and runs blocks of the manual on it. <c>shell.sh</c>
/// describes how to write one. Each runs in its own Linux namespaces, so it can use the manual's ports and host names.
/// </summary>
internal sealed partial class Session(string name)
{
    /// <summary>The exit code of a session that lacks a program that it needs.</summary>
    public const int SkippedExitCode = 77;

    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Vectron.PlacementDriver.Cli.Tests", "Manual");

    // The script is the first process of its PID namespace, so its programs are killed when it ends.
    private static readonly string[] Isolation =
        ["-s", "KILL", "20m", "unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"];

    private readonly string script = File.ReadAllText(Path.Combine(Folder, "Sessions", $"{name}.sh"));

    public static IEnumerable<string> Names =>
        Directory.GetFiles(Path.Combine(Folder, "Sessions"), "*.sh").Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);

    /// <summary>The blocks that this session runs, or compares with real output.</summary>
    public IEnumerable<CodeBlock> Blocks => Steps.Select(step => step.Block);

    private IEnumerable<Step> Steps => StepRegex().Matches(script).Select(match => new Step(
        match.Index,
        CodeBlock.Find(match.Groups["page"].Value, match.Groups["text"].Value),
        IsOutputOnly: match.Groups["verb"].Value == "shows",
        CountsVary: match.Groups["roughly"].Success));

    /// <summary>Whether this machine lets the tests create namespaces.</summary>
    public static async Task<bool> CanRunAsync() => OperatingSystem.IsLinux() && await RunIsolatedAsync("true") == 0;

    /// <summary>Runs the script.</summary>
    public async Task<SessionResult> RunAsync()
    {
        var directory = Directory.CreateTempSubdirectory($"manual-{name}-");
        try
        {
            var prefix = $"{directory.FullName}/";
            foreach (var step in Steps)
            {
                await File.WriteAllTextAsync($"{prefix}{step.Id}.sh", step.ToScript());
            }

            await File.WriteAllTextAsync($"{prefix}session.sh", StepRegex().Replace(script, match => $"{match.Groups["verb"]} {match.Index}"));
            var exitCode = await RunIsolatedAsync("bash", Path.Combine(Folder, "shell.sh"), directory.FullName);
            var log = await File.ReadAllTextAsync($"{prefix}session.log");
            return new SessionResult(exitCode, log, [.. Steps.SelectMany(step => step.FindDifferences(prefix))]);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task<int> RunIsolatedAsync(params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo("timeout", [.. Isolation, .. command])
        {
            Environment =
            {
                ["REPOSITORY"] = Repository.Root,
                ["DOTNET"] = TestedPrograms.Dotnet,
                ["SERVER"] = TestedPrograms.Server,
                ["CLI"] = TestedPrograms.Cli,
                ["ASSEMBLIES"] = AppContext.BaseDirectory,
            },
        })!;
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    [GeneratedRegex(@"(?<!#.*)\b(?<verb>example|shows)(?<roughly> roughly)? (?<page>[\w-]+\.md) '(?<text>[^']+)'")]
    private static partial Regex StepRegex();

    /// <summary>One use of a block. The real output of its nth command is saved as <c>Id.n.out</c>.</summary>
    private sealed record Step(int Id, CodeBlock Block, bool IsOutputOnly, bool CountsVary)
    {
        public string ToScript() => Block.Prompts.Count == 0
            ? Block.Text
            : string.Concat(Block.Prompts.Select((prompt, n) => $"{{ {prompt.Command}\n}} >\"$SESSION/{Id}.{n}.out\" 2>&1 || failures+=($?)\n"));

        public IEnumerable<string> FindDifferences(string prefix)
        {
            // The manual wraps long lines of JSON.
            var text = Block.Language == "json" ? Block.Text.ReplaceLineEndings("") : Block.Text;
            foreach (var (n, (command, shown)) in (IsOutputOnly ? [("the example", text)] : Block.Prompts).Index())
            {
                var path = $"{prefix}{Id}.{n}.out";
                if (!File.Exists(path))
                {
                    yield return $"{Block.Page}: {command} was not run";
                }
                else if (File.ReadAllText(path) is var real && !PrintedOutput.Matches(shown, real, CountsVary))
                {
                    yield return $"{Block.Page}: {command} shows\n{shown.TrimStart('\n')}\nbut the real output is\n{real}";
                }
            }
        }
    }
}

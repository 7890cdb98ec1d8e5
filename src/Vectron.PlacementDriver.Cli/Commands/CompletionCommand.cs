using System.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary><c>completion SHELL</c>: prints a shell completion script.</summary>
internal static class CompletionCommand
{
    // Each script gets its candidates by running vectron-pd with System.CommandLine's [suggest:POSITION] directive.
    // The bash script hides options (candidates that begin with - or /) until the typed word begins with a dash.
    private const string BashScript = """
        # Load it with: source <(vectron-pd completion bash)
        _vectron_pd() {
          local line="${COMP_LINE:0:COMP_POINT}" word="${COMP_WORDS[COMP_CWORD]}" hide='[-/]*'
          [[ $word == -* ]] && hide=''
          mapfile -t COMPREPLY < <(compgen -X "$hide" -W "$(vectron-pd "[suggest:${#line}]" "$line" 2>/dev/null)" -- "$word")
        }
        complete -F _vectron_pd vectron-pd
        """;

    private const string ZshScript = """
        # Load it with: source <(vectron-pd completion zsh)
        _vectron_pd() {
          local line="${BUFFER[1,CURSOR]}"
          compadd -- ${(f)"$(vectron-pd "[suggest:${#line}]" "$line" 2>/dev/null)"}
        }
        compdef _vectron_pd vectron-pd
        """;

    private const string FishScript = """
        # Load it with: vectron-pd completion fish | source
        complete -c vectron-pd -f -a '(set -l line (commandline -cp); vectron-pd "[suggest:"(string length -- $line)"]" "$line" 2>/dev/null)'
        """;

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        string[] shells = ["bash", "zsh", "fish"];
        var shell = new Argument<string>("shell")
        {
            Description = "bash, zsh or fish",
            CustomParser = result => Choices.Parse(result, "shell", shells)[0],
        };
        shell.CompletionSources.Add(shells);
        var command = new Command("completion", "Prints a script that completes commands in your shell") { shell };
        command.SetAction(parsed => Console.Out.WriteLine(GetScript(parsed.GetValue(shell))));
        return command;
    }

    private static string GetScript(string? shell) => shell switch
    {
        "zsh" => ZshScript,
        "fish" => FishScript,
        _ => BashScript,
    };
}

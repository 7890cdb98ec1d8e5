using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Asks for confirmation before a change that cannot be undone.</summary>
internal static class Confirmation
{
    /// <summary>The option that skips the confirmation prompt.</summary>
    public static Option<bool> Yes { get; } = new("--yes", "-y") { Description = "Do not ask for confirmation" };

    /// <summary>
    /// Adds a hidden <c>--yes</c> option to every command that changes the cluster, so that scripts need not know which
    /// commands ask for confirmation.
    /// </summary>
    public static void AddYesOptionToChangeCommands(Command command)
    {
        var isChangeCommand = command.Options.Contains(ChangeCommand.DryRun);
        if (isChangeCommand && !command.Options.Contains(Yes))
        {
            command.Options.Add(new Option<bool>(Yes.Name, [.. Yes.Aliases]) { Hidden = true });
        }

        foreach (var subcommand in command.Subcommands)
        {
            AddYesOptionToChangeCommands(subcommand);
        }
    }

    /// <summary>Asks for confirmation, and throws unless the operator agrees.</summary>
    /// <param name="session">The session. Its command must have the option <see cref="Yes"/>.</param>
    /// <param name="description">Describes the change and its consequences.</param>
    /// <exception cref="NotConfirmedException">The operator did not agree.</exception>
    public static void Require(Session session, string description)
    {
        if (session.Get(Yes))
        {
            return;
        }

        if (!Terminal.IsInteractive)
        {
            throw new NotConfirmedException($"{description} To confirm, add --yes");
        }

        var hasAgreed = Prompt(description, Console.In, Console.Error);
        if (!hasAgreed)
        {
            throw new NotConfirmedException("nothing was done");
        }
    }

    /// <summary>Asks to confirm a risk. After <c>--yes</c>, the risk is still printed as a warning.</summary>
    /// <param name="session">The session. Its command must have the option <see cref="Yes"/>.</param>
    /// <param name="risk">What can go wrong.</param>
    /// <param name="shouldPrompt">False for a dry run, which only prints the warning.</param>
    /// <exception cref="NotConfirmedException">The operator did not agree.</exception>
    public static void Warn(Session session, string risk, bool shouldPrompt)
    {
        if (shouldPrompt && !session.Get(Yes))
        {
            Require(session, risk);
        }
        else
        {
            CommandOutput.WriteError($"warning: {risk}");
        }
    }

    /// <summary>Prompts the operator. Only y or yes counts as agreement; the end of input (Ctrl-D) does not.</summary>
    internal static bool Prompt(string description, TextReader input, TextWriter output)
    {
        output.Write($"{VisibleText.EscapeMultiline(description)} Continue? [y/n] (n): ");
        var answer = input.ReadLine();
        if (answer is null)
        {
            output.WriteLine();
            return false;
        }

        return answer.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}

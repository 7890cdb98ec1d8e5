using System.CommandLine;
using System.CommandLine.Parsing;

namespace Vectron.PlacementDriver.Shared;

/// <summary>Checks the names of files and directories on the command line.</summary>
internal static class PathArguments
{
    /// <summary>Adds a command-line error if the name is empty, as it is after an unset shell variable.</summary>
    public static void RejectEmpty(SymbolResult result)
    {
        if (result.Tokens is not [{ Value: "" }])
        {
            return;
        }

        var subject = result is OptionResult option
            ? $"the file name after {option.Option.Name}"
            : $"the {((ArgumentResult)result).Argument.Name} name";
        result.AddError($"{subject} is empty; if it comes from a shell variable, check that variable");
    }

    /// <summary>Adds a command-line error if a file to be read is a folder, or a secret in place of a path.</summary>
    public static void RejectMistakenInput(SymbolResult result)
    {
        if (result.Tokens is not [{ Value: var path }])
        {
            return;
        }

        if (SecretText.IsInPlaceOfPath(path))
        {
            result.AddError($"{GetName(result)} {SecretText.PathAdvice}");
        }
        else if (Directory.Exists(path))
        {
            result.AddError($"{path} {InputFile.FolderProblem}");
        }
    }

    /// <summary>Replaces a message that repeats a secret which the command line gives in place of a path.</summary>
    public static string HideSecrets(string message, ParseResult parsed)
    {
        var revealed = parsed.CommandResult.Children.FirstOrDefault(
            result => IsPath(result) && result.Tokens.Any(token => SecretText.IsRevealedBy(message, token.Value)));
        return revealed is null ? message : $"{GetName(revealed)} {SecretText.PathAdvice}";
    }

    private static bool IsPath(SymbolResult result) => result
        is OptionResult { Option.HelpName: "file" or "directory" }
        or ArgumentResult { Argument.Name: "file" or "directory" };

    private static string GetName(SymbolResult result) =>
        result is OptionResult option ? option.Option.Name : $"<{((ArgumentResult)result).Argument.Name}>";
}

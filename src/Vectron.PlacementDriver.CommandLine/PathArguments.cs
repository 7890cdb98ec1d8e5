using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.CommandLine;

/// <summary>Checks the names of files and directories on the command line.</summary>
public static class PathArguments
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

    /// <summary>Adds a command-line error if a file to be read is a folder.</summary>
    public static void RejectMistakenInput(SymbolResult result)
    {
        if (result.Tokens is [{ Value: var path }] && Directory.Exists(path))
        {
            result.AddError($"{path} {InputFile.FolderProblem}");
        }
    }
}

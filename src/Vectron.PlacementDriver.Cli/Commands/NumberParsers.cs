using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;
using Vectron.PlacementDriver.Cli.Commands.Workers;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Provides integer parsers whose error messages include the name of the argument or option.</summary>
internal static class NumberParsers
{
    // A parser must return a number even after an error. The command then does not run, so the number is never used.
    private const int ValueAfterError = 0;

    /// <summary>Sets the parsers for a command and its subcommands.</summary>
    public static void Register(Command command)
    {
        foreach (var argument in command.Arguments)
        {
            SetArgumentParser(argument);
        }

        foreach (var option in command.Options)
        {
            SetOptionParser(option);
        }

        foreach (var subcommand in command.Subcommands)
        {
            Register(subcommand);
        }
    }

    private static void SetArgumentParser(Argument argument)
    {
        if (argument is Argument<ulong> id)
        {
            id.CustomParser = result => ParseNumber<ulong>(result, id.Name) ?? ValueAfterError;
        }
    }

    private static void SetOptionParser(Option option)
    {
        switch (option)
        {
            case Option<ulong> id:
                id.CustomParser = result => ParseNumber<ulong>(result, id.Name) ?? ValueAfterError;
                break;
            case Option<ulong?> id:
                id.CustomParser = result => ParseNumber<ulong>(result, id.Name);
                break;
            case Option<long> number:
                number.CustomParser = result => ParseNumber<long>(result, number.Name) ?? ValueAfterError;
                break;
            case Option<int> number:
                number.CustomParser = result => ParseNumber<int>(result, number.Name) ?? ValueAfterError;
                break;
            case Option<int?> number:
                number.CustomParser = result => ParseNumber<int>(result, number.Name);
                break;
            default:
                break;
        }
    }

    // Returns null after reporting an error.
    private static T? ParseNumber<T>(ArgumentResult result, string name)
        where T : struct, IBinaryInteger<T>
    {
        var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
        if (T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        var isWorkerOption = result.Parent is OptionResult { Option.HelpName: WorkerReference.HelpName };
        if (isWorkerOption && WorkerReference.IsAddress(text))
        {
            // Zero is a placeholder. WorkerReference replaces the address with an id, and parses the line again.
            return T.Zero;
        }

        result.AddError($"{name} is '{text}', {DescribeProblem(text)}");
        return null;
    }

    private static string DescribeProblem(string text)
    {
        if (!BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value))
        {
            return "but must be a whole number";
        }

        return value.Sign < 0 ? "which is too small" : "which is too large";
    }
}

using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Parses whole numbers on the command line. Errors name the argument or option.</summary>
internal static class Numbers
{
    /// <summary>Sets the parsers for a command and its subcommands.</summary>
    public static void Use(Command command)
    {
        foreach (var argument in command.Arguments)
        {
            Use(argument);
        }

        foreach (var option in command.Options)
        {
            Use(option);
        }

        foreach (var subcommand in command.Subcommands)
        {
            Use(subcommand);
        }
    }

    private static void Use(Argument argument)
    {
        if (argument is Argument<ulong> id)
        {
            id.CustomParser = result => ParseNumber<ulong>(result, id.Name) ?? 0;
        }
    }

    private static void Use(Option option)
    {
        switch (option)
        {
            case Option<ulong> id:
                id.CustomParser = result => ParseNumber<ulong>(result, id.Name) ?? 0;
                break;
            case Option<ulong?> id:
                id.CustomParser = result => ParseNumber<ulong>(result, id.Name);
                break;
            case Option<long> number:
                number.CustomParser = result => ParseNumber<long>(result, number.Name) ?? 0;
                break;
            case Option<int> number:
                number.CustomParser = result => ParseNumber<int>(result, number.Name) ?? 0;
                break;
            case Option<int?> number:
                number.CustomParser = result => ParseNumber<int>(result, number.Name);
                break;
            default:
                break;
        }
    }

    private static T? ParseNumber<T>(ArgumentResult result, string name)
        where T : struct, IBinaryInteger<T>, IMinMaxValue<T>
    {
        var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
        if (T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        result.AddError(string.Create(CultureInfo.InvariantCulture, $"{name} is '{text}', must be a whole number from {T.MinValue} to {T.MaxValue}"));
        return null;
    }
}

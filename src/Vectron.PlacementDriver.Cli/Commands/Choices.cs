using System.CommandLine.Parsing;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Parses a value that must be one of a few lower-case words, in any letter case.</summary>
internal static class Choices
{
    /// <summary>Returns the given values in lower case, and reports those that are not among the choices.</summary>
    public static string[] Parse(ArgumentResult result, string name, params string[] choices)
    {
        foreach (var token in result.Tokens)
        {
            if (!choices.Contains(token.Value, StringComparer.OrdinalIgnoreCase))
            {
                result.AddError($"{name} is '{token.Value}', must be {Describe(choices)}");
            }
        }

        return [.. result.Tokens.Select(token => token.Value.ToLowerInvariant())];
    }

    /// <summary>Lists the choices as "a, b or c".</summary>
    public static string Describe(string[] choices) => $"{string.Join(", ", choices[..^1])} or {choices[^1]}";

    /// <summary>Returns a value in lower case. Use this when the driver decides which values exist.</summary>
    public static string ToLowerCase(ArgumentResult result) => result.Tokens[0].Value.ToLowerInvariant();
}

using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// A parsed command line. The syntax matches Go's flag package, so that scripts for other Vectron programs work here.
/// <list type="bullet">
/// <item>A flag starts with one or two dashes, and is written as <c>-flag value</c> or <c>-flag=value</c>.</item>
/// <item><c>--</c> ends the flags.</item>
/// <item>If a flag is repeated, the last value wins.</item>
/// <item><c>-flag=</c> sets an empty value, and does not consume the next argument.</item>
/// <item>A switch is a flag that needs no value. It does not consume the next argument either.</item>
/// <item>A value may begin with a dash or an @.</item>
/// </list>
/// </summary>
/// <remarks>
/// System.CommandLine is not used, because its syntax differs. It consumes the next token after <c>-flag=</c> and after
/// a switch. It treats <c>-flag:value</c> like <c>-flag=value</c>, and it rejects a repeated flag. Version 2.0 has no
/// options to turn these behaviours off.
/// </remarks>
internal sealed record CommandLine
{
    private const string HelpFlag = "help";
    private const string ShortHelpFlag = "h";
    private const string VersionFlag = "version";
    private const string EndOfFlags = "--";

    private CommandLine()
    {
    }

    /// <summary>The values, keyed by flag name.</summary>
    public ImmutableDictionary<string, string> Values { get; private init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The earlier values of repeated flags, each with its flag's name.</summary>
    public ImmutableArray<KeyValuePair<string, string>> ReplacedValues { get; private init; } = [];

    /// <summary>The arguments after the flags, for commands that take operands.</summary>
    public ImmutableArray<string> Operands { get; private init; } = [];

    /// <summary>Whether <c>-help</c> was given.</summary>
    public bool IsHelpRequested { get; private init; }

    /// <summary>Whether <c>-version</c> was given.</summary>
    public bool IsVersionRequested { get; private init; }

    /// <summary>A one-line error message; null if the command line is valid.</summary>
    public string? Error { get; private init; }

    /// <summary>Parses the arguments.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="takesOperands">
    /// Whether the command accepts <see cref="Operands"/>, which start at the first argument that is not a flag.
    /// </param>
    public static CommandLine Parse(IReadOnlyList<string> args, bool takesOperands = false)
    {
        var commandLine = new CommandLine();
        var remaining = new Queue<string>(args);
        while (PeekFlag(remaining) is { } flag)
        {
            remaining.Dequeue();
            commandLine = flag.Name switch
            {
                HelpFlag or ShortHelpFlag => commandLine with { IsHelpRequested = true },
                VersionFlag => commandLine with { IsVersionRequested = true },
                _ => commandLine.WithSetting(flag, remaining),
            };
            if (commandLine.Error is not null)
            {
                return commandLine;
            }
        }

        if (remaining.TryPeek(out var next) && next == EndOfFlags)
        {
            remaining.Dequeue();
        }

        if (remaining.Count > 0 && !takesOperands)
        {
            var argument = SettingErrors.Quote(remaining.Peek());
            return Invalid($"unexpected argument {argument}: settings must be given as flags");
        }

        return commandLine with { Operands = [.. remaining] };
    }

    // Returns null if there is no next argument, or if the next argument is not a flag.
    private static Flag? PeekFlag(Queue<string> remaining)
    {
        if (!remaining.TryPeek(out var argument) || !argument.StartsWith('-'))
        {
            return null;
        }

        var dashCount = argument.StartsWith("--", StringComparison.Ordinal) ? 2 : 1;
        var nameAndValue = argument[dashCount..].Split('=', count: 2);
        var name = nameAndValue[0];
        if (name.Length == 0 || name.StartsWith('-'))
        {
            return null;
        }

        var inlineValue = nameAndValue.Length == 2 ? nameAndValue[1] : null;
        return new Flag(name, inlineValue);
    }

    // Consumes the next argument if that argument is the flag's value.
    private CommandLine WithSetting(Flag flag, Queue<string> remaining)
    {
        if (NodeSettings.Find(flag.Name) is not { } setting)
        {
            var suggestion = Spelling.FindSetting(flag.Name);
            var hint = suggestion is null ? "" : $" (did you mean -{suggestion.Flag}?)";
            return Invalid($"unknown flag -{flag.Name}{hint}");
        }

        if (flag.InlineValue is not null)
        {
            return WithValue(flag, flag.InlineValue);
        }

        if (setting.IsSwitch)
        {
            return WithValue(flag, "true");
        }

        if (remaining.Count == 0)
        {
            return Invalid($"flag -{flag.Name} needs a value");
        }

        return WithValue(flag, remaining.Dequeue());
    }

    private CommandLine WithValue(Flag flag, string value) => this with
    {
        Values = Values.SetItem(flag.Name, value),
        ReplacedValues = ReplacedValues.AddRange(Values.Where(earlier => earlier.Key == flag.Name)),
    };

    private static CommandLine Invalid(string error) => new() { Error = error };

    // InlineValue is the text after "="; null if the argument has no "=".
    private sealed record Flag(string Name, string? InlineValue);
}

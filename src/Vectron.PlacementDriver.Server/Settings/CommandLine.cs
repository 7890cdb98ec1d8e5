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

    private CommandLine()
    {
    }

    /// <summary>The values, keyed by flag name.</summary>
    public ImmutableDictionary<string, string> Values { get; private init; } = ImmutableDictionary<string, string>.Empty;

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
        var values = ImmutableDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var isHelpRequested = false;
        var isVersionRequested = false;
        var i = 0;
        for (; i < args.Count; i++)
        {
            if (!TryParseFlag(args[i], out var flag, out var value))
            {
                // Skip the argument "--", which marks the end of the flags.
                i += args[i] == "--" ? 1 : 0;
                if (takesOperands || i == args.Count)
                {
                    break;
                }

                return new CommandLine { Error = $"unexpected argument {SettingErrors.Quote(args[i])}: settings must be given as flags" };
            }

            if (flag is HelpFlag or ShortHelpFlag or VersionFlag)
            {
                isHelpRequested |= flag != VersionFlag;
                isVersionRequested |= flag == VersionFlag;
                continue;
            }

            if (NodeSettings.Find(flag) is not { } setting)
            {
                var hint = Spelling.FindSetting(flag) is { } suggestion ? $" (did you mean -{suggestion.Flag}?)" : "";
                return new CommandLine { Error = $"unknown flag -{flag}{hint}" };
            }

            if (value is null && setting.IsSwitch)
            {
                value = "true";
            }
            else if (value is null && i + 1 < args.Count)
            {
                value = args[++i];
            }

            if (value is null)
            {
                return new CommandLine { Error = $"flag -{flag} needs a value" };
            }

            values[flag] = value;
        }

        return new CommandLine
        {
            Values = values.ToImmutable(),
            Operands = [.. args.Skip(i)],
            IsHelpRequested = isHelpRequested,
            IsVersionRequested = isVersionRequested,
        };
    }

    private static bool TryParseFlag(string arg, out string flag, out string? value)
    {
        flag = arg switch
        {
            ['-', '-', ..] => arg[2..],
            ['-', ..] => arg[1..],
            _ => "",
        };
        value = null;
        var equalsIndex = flag.IndexOf('=', StringComparison.Ordinal);
        if (equalsIndex >= 0)
        {
            value = flag[(equalsIndex + 1)..];
            flag = flag[..equalsIndex];
        }

        return flag.Length > 0 && flag[0] != '-';
    }
}

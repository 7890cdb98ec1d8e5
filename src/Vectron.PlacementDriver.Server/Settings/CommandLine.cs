using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// A command line, parsed as Go's flag package does, so that scripts written for other Vectron programs work here: one dash or
/// two; <c>-flag value</c> or <c>-flag=value</c>; <c>--</c> ends the flags; the last value wins when a flag is repeated;
/// <c>-flag=</c> is an empty value and does not take the next argument; a value may begin with a dash or an @; a switch does not
/// take the next argument.
/// </summary>
/// <remarks>
/// System.CommandLine is not used, because it consumes the next token after <c>-flag=</c> and after a switch, also
/// splits at a colon, and rejects a repeated flag. Version 2.0 has no options to turn these behaviours off.
/// </remarks>
internal sealed record CommandLine
{
    private const string HelpFlag = "help";
    private const string ShortHelpFlag = "h";
    private const string VersionFlag = "version";

    private CommandLine()
    {
    }

    /// <summary>Values by flag.</summary>
    public ImmutableDictionary<string, string> Values { get; private init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The arguments after the flags, for commands that take operands.</summary>
    public ImmutableArray<string> Operands { get; private init; } = [];

    /// <summary>Whether <c>-help</c> was given.</summary>
    public bool WantsHelp { get; private init; }

    /// <summary>Whether <c>-version</c> was given.</summary>
    public bool WantsVersion { get; private init; }

    /// <summary>What is wrong with the command line, in one line; null when it is valid.</summary>
    public string? Error { get; private init; }

    /// <summary>Reads the arguments.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="takesOperands">
    /// Whether the first argument that is not a flag ends the flags; <see cref="Operands"/> begin there.
    /// </param>
    public static CommandLine Parse(IReadOnlyList<string> args, bool takesOperands = false)
    {
        var values = ImmutableDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var help = false;
        var version = false;
        var i = 0;
        for (; i < args.Count; i++)
        {
            if (!TrySplit(args[i], out var flag, out var value))
            {
                // Two dashes alone end the flags.
                i += args[i] == "--" ? 1 : 0;
                if (takesOperands || i == args.Count)
                {
                    break;
                }

                return new CommandLine { Error = $"unexpected argument {SettingErrors.Show(args[i])}: every setting is a flag" };
            }

            if (flag is HelpFlag or ShortHelpFlag or VersionFlag)
            {
                help |= flag != VersionFlag;
                version |= flag == VersionFlag;
                continue;
            }

            if (NodeSettings.Find(flag) is not { } setting)
            {
                return new CommandLine { Error = $"unknown flag -{flag}{(Spelling.FindSetting(flag) is { } suggestion ? $" (did you mean -{suggestion.Flag}?)" : "")}" };
            }

            if (value is null && setting.IsSwitch)
            {
                value = "true";
            }
            else if (value is null && ++i < args.Count)
            {
                value = args[i];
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
            WantsHelp = help,
            WantsVersion = version,
        };
    }

    private static bool TrySplit(string arg, out string flag, out string? value)
    {
        flag = arg.StartsWith("--", StringComparison.Ordinal) ? arg[2..] : arg.StartsWith('-') ? arg[1..] : "";
        value = null;
        var equals = flag.IndexOf('=', StringComparison.Ordinal);
        if (equals >= 0)
        {
            value = flag[(equals + 1)..];
            flag = flag[..equals];
        }

        return flag.Length > 0 && flag[0] != '-';
    }
}

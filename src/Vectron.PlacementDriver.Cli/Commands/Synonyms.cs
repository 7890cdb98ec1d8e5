using System.CommandLine;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Translates what users of etcdctl, Qdrant and kubectl type into the commands of this program.</summary>
internal static class Synonyms
{
    private const string Show = "(?:get|list|ls|show|describe)";
    private const string Subjects = "(?:member|node|worker|collection|shard|move|setting|backup)s?|leader|placement|scheduling|history|status|plan";

    // Each pattern matches the first words of a command line. Each rule applies to the result of the previous rule.
    private static readonly (string Pattern, string Replacement)[] Rules =
    [
        ("help( .+)?", "$1 --help"),
        ("version", "--version"),
        ("get all", "status"),

        // In Kubernetes, the machines that are drained are called nodes.
        ("(drain|undrain|uncordon) nodes?", "$1"),
        ($"({Show}|create|delete|remove|rm|add|set|drain|undrain|uncordon) ({Subjects})", "$2 $1"),
        ("(drain|undrain|uncordon)", "worker $1"),
        ("(?:member|nodes?)", "members"),
        ("(collection|shard|move|setting)", "$1s"),
        ("move-leader", "leader transfer"),
        ("endpoint status", "members"),
        ("endpoint health", "status"),
        ("(?:snapshot|backups)", "backup"),
        ("backup (?:save|create)", "backup"),
        ("backup status", "backup check"),
        ("backup restore", "restore"),
        ("backup (?:ls|get)", "backup list"),
        ("shards describe", "explain"),
        ($"settings {Show}", "settings get"),
        ($"placement {Show}", "placement show"),
        ($"(members|shards|moves|leader|scheduling|history|status|plan) {Show}", "$1"),
        (@"collections (?:get|show|describe|info) (\S+)", "shards $1"),
        (@"workers? (?:get|show|describe|info) (\S+)", "shards --worker $1"),
        ($"workers? {Show}", "workers"),
        ($"collections {Show}", "collections"),
        ("workers (drain|undrain|uncordon|maintenance|remove|delete|rm|disk-lost|confirm)", "worker $1"),
        ("worker uncordon", "worker undrain"),
        ("(members|worker) (?:delete|rm)", "$1 remove"),
        ("collections (?:remove|rm)", "collections delete"),
        ("collections add", "collections create"),
        ("(members|workers?|collections|moves|leader|scheduling|freeze|plan|settings|placement) help", "$1 --help"),
    ];

    /// <summary>Returns the translated command line; null if it has no synonym.</summary>
    public static string[]? Translate(string[] args)
    {
        // The rules match only command words. So collect the global options separately, and append them afterwards.
        var (words, options, next) = (new List<string>(), new List<string>(), 0);
        for (; next < args.Length; next++)
        {
            if (args[next] is [not '-', ..] word && !word.Any(char.IsWhiteSpace))
            {
                words.Add(word);
            }
            else if (args[next..] is ["-o", "wide", ..])
            {
                // kubectl's "-o wide" becomes "--wide".
                options.Add($"--{args[++next]}");
            }
            else if (GlobalOptions.All.Any(option => IsNameOf(option, args[next])) && next + 1 < args.Length)
            {
                // A global option whose value is the next argument.
                options.AddRange(args[next], args[++next]);
            }
            else if (GlobalOptions.All.Any(option => IsNameOf(option, args[next].Split('=')[0])))
            {
                // A global option in a single argument, such as --output=json.
                options.Add(args[next]);
            }
            else
            {
                break;
            }
        }

        var typed = string.Join(' ', words);
        var meant = Rules.Aggregate(typed, (line, rule) => Regex.Replace(line, $"^{rule.Pattern}(?= |$)", rule.Replacement).TrimStart());
        if (meant == typed && !options.Contains("--wide"))
        {
            return null;
        }

        return meant == "--version" ? [meant] : [.. meant.Split(' '), .. options, .. args[next..]];
    }

    private static bool IsNameOf(Option option, string text) => option.Name == text || option.Aliases.Contains(text);
}

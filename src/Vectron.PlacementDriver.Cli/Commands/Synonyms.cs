using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Translates what users of etcdctl, Qdrant and kubectl type into the commands of this program.</summary>
internal static class Synonyms
{
    private const string Show = "(?:get|list|ls|show|describe)";
    private const string Verbs = $"{Show}|create|delete|remove|rm|add|set|drain|undrain|uncordon";
    private const string Subjects =
        "(?:member|node|worker|collection|shard|move|pool|setting|backup)s?"
        + "|leader|placement|scheduling|history|status|plan";

    // A pattern matches only at the start of the command line. Each rule applies to the result of the previous rule,
    // so the order matters: "get nodes" becomes "nodes get", then "members get", and at last "members".
    private static readonly (string Pattern, string Replacement)[] Rules =
    [
        ("help( .+)?", "$1 --help"),
        ("version", "--version"),
        ("get all", "status"),

        // In Kubernetes, the machines that are drained are called nodes.
        ("(drain|undrain|uncordon) nodes?", "$1"),

        // Put the subject before the verb: "get workers" becomes "workers get".
        ($"(?<verb>{Verbs}) (?<subject>{Subjects})", "${subject} ${verb}"),

        // If one of these verbs is still first, it had no subject: "drain 3" becomes "worker drain 3".
        ("(drain|undrain|uncordon)", "worker $1"),

        // Use this program's names for subjects and for etcdctl's commands.
        ("(?:member|nodes?)", "members"),
        ("(collection|shard|move|pool|setting)", "$1s"),
        ("move-leader", "leader transfer"),
        ("endpoint status", "members"),
        ("endpoint health", "status"),
        ("(?:snapshot|backups)", "backup"),
        ("backup (?:save|create)", "backup"),
        ("backup status", "backup check"),
        ("backup restore", "restore"),
        ("backup (?:ls|get)", "backup list"),

        // Translate the verbs that show something.
        ("shards describe", "explain"),
        ($"settings {Show}", "settings get"),
        ($"placement {Show}", "placement show"),
        ($"(members|shards|moves|pools|leader|scheduling|history|status|plan) {Show}", "$1"),

        // With a name or id, "collections get docs" becomes "shards docs". Without one, it only lists the collections.
        (@"collections (?:get|describe|info) (\S+)", "shards $1"),
        (@"workers? (?:get|show|describe|info) (\S+)", "shards --worker $1"),
        ($"workers? {Show}", "workers"),
        ("collections (?:get|list|ls|describe)", "collections"),

        // Translate the other verbs.
        ("workers (drain|undrain|uncordon|maintenance|remove|delete|rm|disk-lost|disk-sound|confirm)", "worker $1"),
        ("workers decommission", "worker decommission"),
        ("worker uncordon", "worker undrain"),
        ("(members|worker|pools) (?:delete|rm)", "$1 remove"),
        ("collections (?:remove|rm)", "collections delete"),
        ("collections add", "collections create"),
        ("(members|workers?|collections|moves|leader|scheduling|freeze|plan|settings|placement) help", "$1 --help"),
    ];

    /// <summary>Returns the translated command line; null if it has no synonym.</summary>
    public static string[]? Translate(string[] args)
    {
        // The rules match only command words. So collect the global options separately, and append them afterwards.
        var (words, options, remainder) = SplitAndTranslateWide(args);
        var typed = string.Join(' ', words);
        var meant = ApplyRules(typed);
        var hasTranslatedOption = options.Contains("--wide");
        var hasSynonym = meant != typed || hasTranslatedOption;
        if (!hasSynonym)
        {
            return null;
        }

        // The parser accepts --version only on its own.
        if (meant == "--version")
        {
            return [meant];
        }

        return [.. meant.Split(' '), .. options, .. remainder];
    }

    // The remainder begins at the first argument that is neither a word nor a global option.
    private static (List<string> Words, List<string> Options, string[] Remainder) SplitAndTranslateWide(string[] args)
    {
        var words = new List<string>();
        var options = new List<string>();
        var remainder = args;
        while (remainder.Length > 0)
        {
            var argument = remainder[0];
            var textBeforeEqualsSign = argument.Split('=')[0];
            if (IsWord(argument))
            {
                words.Add(argument);
                remainder = remainder[1..];
            }
            else if (remainder is ["-o", "wide", ..])
            {
                // This is kubectl's spelling of --wide.
                options.Add("--wide");
                remainder = remainder[2..];
            }
            else if (IsGlobalOption(argument) && remainder.Length > 1)
            {
                // The option's value is the next argument.
                options.AddRange(argument, remainder[1]);
                remainder = remainder[2..];
            }
            else if (IsGlobalOption(textBeforeEqualsSign))
            {
                // The option is a single argument, such as --output=json.
                options.Add(argument);
                remainder = remainder[1..];
            }
            else
            {
                break;
            }
        }

        return (words, options, remainder);
    }

    private static bool IsWord(string argument) =>
        argument.Length > 0 && !argument.StartsWith('-') && !argument.Any(char.IsWhiteSpace);

    private static bool IsGlobalOption(string name) =>
        GlobalOptions.All.Any(option => option.Name == name || option.Aliases.Contains(name));

    private static string ApplyRules(string line)
    {
        const string endOfWord = "(?= |$)";
        foreach (var (pattern, replacement) in Rules)
        {
            line = Regex.Replace(line, $"^{pattern}{endOfWord}", replacement).TrimStart();
        }

        return line;
    }
}

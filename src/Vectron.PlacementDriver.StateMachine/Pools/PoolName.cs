using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>The names of pools. The state stores null for the default pool.</summary>
public static class PoolName
{
    /// <summary>The pool of all workers and collections that are in no other.</summary>
    public const string Default = "default";

    /// <summary>The first feature level, and so the first format of backups, that has pools.</summary>
    public const int FeatureLevel = Level14.Pools;

    private const int MaxLength = 63;

    /// <summary>The name that people see for a stored one.</summary>
    public static string Of(string? stored) => stored ?? Default;

    /// <summary>The stored form of a name.</summary>
    public static string? ToStored(string? name) => name == Default ? null : name;

    /// <summary>Returns an error message; null if the name is valid.</summary>
    public static string? Validate(string name)
    {
        // A number would be the first worker of a command that lacks its name.
        var isValid = name.Length is > 0 and <= MaxLength && char.IsAsciiLetterLower(name[0]) && name.All(IsAllowed);
        return isValid
            ? null
            : InvariantText.Of($"pool {QuotedText.Of(name)} must have 1 to {MaxLength} small letters, digits, ")
                + "'-', '_' or '.', and begin with a letter";
    }

    private static bool IsAllowed(char each) =>
        char.IsAsciiLetterLower(each) || char.IsAsciiDigit(each) || each is '-' or '_' or '.';
}

using Vectron.PlacementDriver.Platform.Certificates;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary>Checks the name of a credential's holder before it is sent.</summary>
internal static class HolderName
{
    /// <summary>Returns the name, unless it is one of our tokens. The refusal does not repeat it.</summary>
    /// <exception cref="UsageException">The name has the form of a token.</exception>
    public static string RefuseToken(string name) => IssueTime.ContainsToken(name)
        ? throw new UsageException(
            "that is a token, and not a name, so nothing was sent. Give its holder's name: see 'vectron-pd access "
            + "callers'. To withdraw only this token, delete the line with its SHA-256 hash from every node's list")
        : name;
}

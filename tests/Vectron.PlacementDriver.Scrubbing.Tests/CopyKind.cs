using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>
/// The letters for what the driver knows of a copy. A capital letter is a worker with full snapshots.
/// </summary>
internal static class CopyKind
{
    public const char Proven = 'o';
    public const char InDoubt = 'd';
    public const char Unverified = 'e';
    public const char Marked = 'm';
    public const char Newcomer = 'n';

    public static bool Is(char kind, char lowercaseKind) => char.ToLowerInvariant(kind) == lowercaseKind;

    public static bool IsCredible(char kind) => Is(kind, Proven) || Is(kind, InDoubt);

    public static bool HasFullSnapshots(char kind) => char.IsUpper(kind);

    /// <summary>Describes the copy at a position as the driver would. Worker ids begin at 1.</summary>
    public static CopyDescription Describe(char kind, int position) => new()
    {
        WorkerId = (ulong)position + 1,
        Proven = IsCredible(kind),
        Marked = Is(kind, Marked),
        Newcomer = Is(kind, Newcomer),
        FullSnapshots = HasFullSnapshots(kind),
        Reason = char.ToLowerInvariant(kind) switch
        {
            InDoubt => "doubt",
            Unverified => "gap",
            Marked => "stale",
            Newcomer => "late",
            _ => "",
        },
    };
}

using System.Globalization;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>One call of one client, as the client saw it.</summary>
/// <param name="Id">Unique within the history.</param>
/// <param name="Client">The calling client. Each client makes one call at a time.</param>
/// <param name="Key">The part of the state that the call affects. Each key is checked separately.</param>
/// <param name="Call">The name of the operation.</param>
/// <param name="Argument">The operation's argument.</param>
/// <param name="Answer">The answer; empty unless the outcome is <see cref="Outcome.Ok"/>.</param>
/// <param name="Begin">The start time, in ticks of a monotonic clock.</param>
/// <param name="End">The end time; <see cref="Never"/> if the outcome is unknown.</param>
/// <param name="Outcome">How it ended.</param>
public sealed record Operation(
    int Id, int Client, string Key, string Call, string Argument, string Answer, long Begin, long End, Outcome Outcome)
{
    /// <summary>The end of a call whose outcome is unknown.</summary>
    public const long Never = long.MaxValue;

    /// <summary>The idempotency key that names the write in the log; null for a read, or when the caller gave none.</summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>The write's position among all writes in the log; null if it is not known.</summary>
    public long? Position { get; init; }

    /// <summary>Formats the call for reports.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"#{Id} client {Client}: {Call}({Argument}) → {(Outcome == Outcome.Ok ? Answer : Outcome.ToString().ToLowerInvariant())}{(Position is { } position ? $" (write {position} of the log)" : "")}");
}

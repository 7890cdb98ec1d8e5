using System.Globalization;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>One call of one client, as the client saw it.</summary>
/// <param name="Id">Unique within the history.</param>
/// <param name="ClientId">The calling client. Each client makes one call at a time.</param>
/// <param name="Key">The part of the state that the call affects. Each key is checked separately.</param>
/// <param name="Name">The name of the operation.</param>
/// <param name="Argument">The operation's argument.</param>
/// <param name="Response">The response; empty unless the outcome is <see cref="Outcome.Ok"/>.</param>
/// <param name="StartTimestamp">The start time, in ticks of a monotonic clock.</param>
/// <param name="EndTimestamp">The end time; <see cref="Never"/> if the outcome is unknown.</param>
/// <param name="Outcome">How the call ended.</param>
public sealed record Operation(
    int Id, int ClientId, string Key, string Name, string Argument, string Response, long StartTimestamp, long EndTimestamp, Outcome Outcome)
{
    /// <summary>The end time of a call whose outcome is unknown.</summary>
    public const long Never = long.MaxValue;

    /// <summary>
    /// The idempotency key that identifies the write in the log; null for a read, or if the caller provided none.
    /// </summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>The write's position among all writes in the log; null if it is not known.</summary>
    public long? LogPosition { get; init; }

    /// <summary>Formats the call for reports.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"#{Id} client {ClientId}: {Name}({Argument}) → {(Outcome == Outcome.Ok ? Response : Outcome.ToString().ToLowerInvariant())}{(LogPosition is { } position ? $" (write {position} of the log)" : "")}");
}

using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary>Waits until a credential that this machine makes is newer than those that a revocation refuses.</summary>
internal static class IssueWait
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>Waits for the next whole second, which is all that other tools' certificates state.</summary>
    /// <returns>A warning if the clock is too far behind to wait; otherwise nothing.</returns>
    public static async Task<ImmutableArray<string>> RunAsync(
        long issuedUpToUnixMs, TimeProvider time, CancellationToken cancellationToken)
    {
        var lag = DateTimeOffset.FromUnixTimeSeconds((issuedUpToUnixMs / 1000) + 1) - time.GetUtcNow();
        if (lag > MaxWait)
        {
            var wait = Display.FormatAge(lag);
            return [$"this machine's clock is behind that time, so make new credentials only in {wait}"];
        }

        if (lag > TimeSpan.Zero)
        {
            // A timer may fire slightly early.
            await Task.Delay(lag + TimeSpan.FromMilliseconds(20), time, cancellationToken);
        }

        return [];
    }
}

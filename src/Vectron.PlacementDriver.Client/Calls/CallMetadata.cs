using System.Globalization;
using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The gRPC headers and trailers that the driver uses. They are documented in placementdriver.proto.</summary>
internal static class CallMetadata
{
    private const string ConsistencyHeader = "consistency";
    private const string LocalConsistency = "local";
    private const string LinearizableConsistency = "linearizable";
    private const string IdempotencyHeader = "idempotency-key";
    private const string ClaimedNameHeader = "vectron-claimed-name";
    private const string AppliedIndexTrailer = "vectron-applied-index";
    private const string RoleTrailer = "vectron-role";
    private const string LeaderTrailer = "vectron-leader";
    private const string OutcomeTrailer = "vectron-outcome";
    private const string StartingTrailer = "vectron-starting";
    private const string ChangedTrailer = "vectron-changed";
    private const string UnknownOutcome = "unknown";

    public static Metadata CreateHeaders(Consistency consistency, string idempotencyKey, string claimedName = "")
    {
        // The consistency is always sent. Otherwise a node that runs with -stale-routes may give stale answers.
        var consistencyName = consistency == Consistency.Local ? LocalConsistency : LinearizableConsistency;
        var headers = new Metadata { { ConsistencyHeader, consistencyName } };
        if (idempotencyKey.Length > 0)
        {
            headers.Add(IdempotencyHeader, idempotencyKey);
        }

        if (claimedName.Length > 0)
        {
            headers.Add(ClaimedNameHeader, claimedName);
        }

        return headers;
    }

    /// <summary>Whether the trailers of an UNAVAILABLE response prove that nothing was written.</summary>
    public static bool ProvesNothingWritten(Metadata trailers)
    {
        var isFromDriverNode = trailers.GetValue(RoleTrailer) is not null;
        return isFromDriverNode && trailers.GetValue(OutcomeTrailer) != UnknownOutcome;
    }

    /// <summary>
    /// Returns the leader's address if the response is a redirect; otherwise null. A follower does not run calls that
    /// only the leader can serve, and redirects them instead.
    /// </summary>
    public static string? GetLeaderAddress(Metadata trailers) => trailers.GetValue(LeaderTrailer);

    /// <summary>Whether a node gave the routes of a new collection before its workers had started it.</summary>
    public static bool IsStarting(Metadata trailers) => trailers.GetValue(StartingTrailer) is not null;

    public static PlacementAnswer<T> CreateAnswer<T>(T value, string nodeAddress, int attempts, Metadata trailers) =>
        new(value, nodeAddress, attempts)
        {
            AppliedIndex = GetAppliedIndex(trailers),
            Role = trailers.GetValue(RoleTrailer),
            Changed = bool.TryParse(trailers.GetValue(ChangedTrailer), out var changed) ? changed : null,
        };

    private static long? GetAppliedIndex(Metadata trailers)
    {
        var text = trailers.GetValue(AppliedIndexTrailer);
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : null;
    }
}

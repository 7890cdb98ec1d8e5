using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Sets the response trailer that holds the log index of the state used by a call.</summary>
internal static class AppliedIndexTrailer
{
    // Cached, because thousands of responses between two writes carry the same index.
    private static IndexTrailer cachedTrailer = new(0);

    /// <summary>Sets the trailer, replacing any previous value.</summary>
    public static void Set(ServerCallContext call, PlacementSnapshot snapshot)
    {
        var trailers = call.ResponseTrailers;
        if (FindPosition(trailers) is { } position)
        {
            trailers.RemoveAt(position);
        }

        trailers.Add(GetOrCreateTrailer(snapshot.AppliedIndex));
    }

    /// <summary>Sets the trailer unless it is already set.</summary>
    public static void SetIfMissing(ServerCallContext call, PlacementSnapshot snapshot)
    {
        if (FindPosition(call.ResponseTrailers) is null)
        {
            Set(call, snapshot);
        }
    }

    private static int? FindPosition(Metadata trailers)
    {
        for (var position = trailers.Count - 1; position >= 0; position--)
        {
            if (trailers[position].Key == RpcMetadata.AppliedIndex)
            {
                return position;
            }
        }

        return null;
    }

    private static Metadata.Entry GetOrCreateTrailer(long index)
    {
        var cached = Volatile.Read(ref cachedTrailer);
        if (cached.Index != index)
        {
            cached = new IndexTrailer(index);
            Volatile.Write(ref cachedTrailer, cached);
        }

        return cached.Entry;
    }

    private sealed class IndexTrailer(long index)
    {
        public long Index => index;

        public Metadata.Entry Entry { get; } = new(RpcMetadata.AppliedIndex, index.ToString(CultureInfo.InvariantCulture));
    }
}

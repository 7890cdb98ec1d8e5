using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>Keeps the encoded answer of a list call, which all callers share until the listed records change.</summary>
/// <typeparam name="TResponse">The call's response.</typeparam>
/// <param name="getRecords">Returns the immutable part of a state that the answer depends on.</param>
/// <param name="encode">Encodes the answer, in parts that are small enough to be copied for each caller.</param>
internal sealed class SharedList<TResponse>(
    Func<PlacementSnapshot, object> getRecords, Func<PlacementSnapshot, ImmutableArray<byte[]>> encode)
    where TResponse : class, IMessage, new()
{
    private volatile EncodedList? latest;

    /// <summary>Returns the answer for a state; null if it would have to be built.</summary>
    public EncodedList? Find(PlacementSnapshot state) =>
        latest is { } known && known.IsBuiltFrom(getRecords(state)) ? known : null;

    /// <summary>Returns the answer for a state, and builds it if necessary.</summary>
    public EncodedList GetOrBuild(PlacementSnapshot state)
    {
        if (Find(state) is { } known)
        {
            return known;
        }

        var built = new EncodedList(getRecords(state), encode(state));
        latest = built;
        return built;
    }

    /// <summary>One version of the answer. Nobody may change its parts or its message.</summary>
    public sealed class EncodedList(object records, ImmutableArray<byte[]> parts)
    {
        // A cache must not keep an old state alive.
        private readonly WeakReference<object> source = new(records);

        /// <summary>The encoded message, in order.</summary>
        public ImmutableArray<byte[]> Parts { get; } = parts;

        /// <summary>The size of the encoded message.</summary>
        public int Bytes { get; } = parts.Sum(part => part.Length);

        /// <summary>The decoded message.</summary>
        public TResponse Message => field ??= Decode();

        /// <summary>Whether this answer lists exactly these records.</summary>
        public bool IsBuiltFrom(object candidate) =>
            source.TryGetTarget(out var listed) && ReferenceEquals(listed, candidate);

        private TResponse Decode()
        {
            var message = new TResponse();
            message.MergeFrom(Parts.SelectMany(part => part).ToArray());
            return message;
        }
    }
}

using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Planning.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Keeps the encoded response to ListWorkers, which every worker calls at its start and after a failed heartbeat. Each
/// worker has a part of its own: a response with only that worker. Protocol buffers read joined messages as one.
/// </summary>
/// <param name="maxBytes">The largest message that clients accept.</param>
internal sealed class WorkerListCache(int maxBytes = WorkerListing.MaxResponseBytes)
{
    private readonly Lock sync = new();

    // The workers of the last response.
    private Dictionary<ulong, Entry> entries = [];

    /// <summary>
    /// Returns the parts of the response, sorted by worker id. Nobody may change them. The call must succeed, because
    /// clients use it to find a working node. So if the response would be too large, its workers are
    /// <see cref="WorkerListing.DescribeBriefly">brief</see>.
    /// </summary>
    public ImmutableArray<byte[]> GetParts(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            Entry[] current = [.. snapshot.Workers.Values.Select(worker => GetEntry(snapshot, worker))];
            entries = current.ToDictionary(entry => entry.Worker.Id);
            var fits = current.Sum(entry => entry.CompleteBytes) <= maxBytes;
            return [.. current.Select(entry => fits ? entry.Complete : entry.Brief)];
        }
    }

    private static byte[] Encode(WorkerInfo worker) => new ListWorkersResponse { Workers = { worker } }.ToByteArray();

    private Entry GetEntry(PlacementSnapshot snapshot, Worker worker)
    {
        var known = entries.GetValueOrDefault(worker.Id);
        if (ReferenceEquals(known?.Worker, worker))
        {
            return known;
        }

        // A shard never changes its collection. A restored state may reuse ids, but it has sets of its own.
        var hasSameShards = known is not null
            && ReferenceEquals(known.Worker.Shards, worker.Shards)
            && ReferenceEquals(known.Worker.RetiringShards, worker.RetiringShards);
        var names = hasSameShards ? known!.Names : new Names(WorkerCollections.GetNames(snapshot, worker));
        return new Entry(worker, names);
    }

    private sealed class Names(ImmutableArray<string> collections)
    {
        public ImmutableArray<string> Collections => collections;

        public int Bytes { get; } = new WorkerInfo { Collections = { collections } }.CalculateSize();
    }

    // Only the form that a response needs is encoded.
    private sealed class Entry(Worker worker, Names names)
    {
        public Worker Worker => worker;

        public Names Names => names;

        public long CompleteBytes { get; } = Measure(WorkerListing.Describe(worker, []).CalculateSize() + names.Bytes);

        public byte[] Complete => field ??= Encode(WorkerListing.Describe(worker, names.Collections));

        public byte[] Brief => field ??= Encode(WorkerListing.DescribeBriefly(worker));

        private static long Measure(int workerBytes) =>
            CodedOutputStream.ComputeTagSize(ListWorkersResponse.WorkersFieldNumber)
            + CodedOutputStream.ComputeLengthSize(workerBytes)
            + workerBytes;
    }
}

using System.Text;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// Upper bounds for the answers that list all workers, rerankers and collections, in their briefest form. The draft
/// keeps them up to date, so that no command has to scan a list.
/// </summary>
internal readonly record struct ListSizes(long WorkerBytes, long RerankerBytes, long CollectionBytes)
{
    // A field's tag, and a length of up to two bytes.
    private const int FrameBytes = 3;

    // An entry's frame, its id of up to ten digits, the time of its last heartbeat, and its health.
    private const int RegistrationBytes = FrameBytes + 12 + 6 + 2;

    private const int RoleAndStateBytes = 21 + 2;

    /// <summary>Measures the lists of a whole state.</summary>
    public static ListSizes Of(PlacementSnapshot state) => new(
        state.Workers.Values.Sum(Of), state.Rerankers.Values.Sum(Of), state.Collections.Keys.Sum(OfCollection));

    /// <summary>The size of a worker's entry; 0 for none.</summary>
    public static long Of(Worker? worker) => worker is null ? 0 : OfWorker(worker.GrpcAddress, worker.RaftAddress);

    /// <summary>The size of a reranker's entry; 0 for none.</summary>
    public static long Of(Reranker? reranker) => reranker is null ? 0 : OfReranker(reranker.GrpcAddress);

    public static long OfWorker(string grpcAddress, string raftAddress) =>
        RegistrationBytes + RoleAndStateBytes + OfAddress(grpcAddress) + OfAddress(raftAddress);

    public static long OfReranker(string grpcAddress) => RegistrationBytes + OfAddress(grpcAddress);

    public static long OfCollection(string name) => FrameBytes + Encoding.UTF8.GetByteCount(name);

    /// <summary>Replaces a worker's entry. Either record is null if the worker is not listed then.</summary>
    public ListSizes Replace(Worker? before, Worker? after) =>
        this with { WorkerBytes = WorkerBytes - Of(before) + Of(after) };

    /// <summary>Replaces a reranker's entry. Either record is null if the reranker is not listed then.</summary>
    public ListSizes Replace(Reranker? before, Reranker? after) =>
        this with { RerankerBytes = RerankerBytes - Of(before) + Of(after) };

    public ListSizes AddCollection(string name) => this with { CollectionBytes = CollectionBytes + OfCollection(name) };

    public ListSizes RemoveCollection(string name) =>
        this with { CollectionBytes = CollectionBytes - OfCollection(name) };

    // An address has only ASCII characters.
    private static int OfAddress(string address) => FrameBytes + address.Length;
}

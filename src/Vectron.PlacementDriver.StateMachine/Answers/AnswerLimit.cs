using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Answers;

/// <summary>Refuses a new worker, reranker or collection if clients could no longer read the list of them.</summary>
public static class AnswerLimit
{
    /// <summary>The largest response that gRPC clients accept by default.</summary>
    public const int ClientBytes = 4 * 1024 * 1024;

    /// <summary>The size up to which a list gets new entries.</summary>
    internal const int GrowthBytes = ClientBytes - ReserveBytes;

    // A list grows even without new entries: numbers get more digits, and known workers return or change addresses.
    private const int ReserveBytes = 128 * 1024;

    /// <summary>Returns why a worker cannot be added; null if it can.</summary>
    internal static CodedMessage? FindRefusalOfWorker(PlacementDraft draft, string grpcAddress, string raftAddress)
    {
        var bytes = draft.ListSizes.WorkerBytes + ListSizes.OfWorker(grpcAddress, raftAddress);
        return Fits(draft, bytes, settings => settings.MaxWorkers)
            ? null
            : MessageCode.WorkerListTooLong.With(draft.WorkerCount);
    }

    /// <summary>Returns why a reranker cannot be added; null if it can.</summary>
    internal static CodedMessage? FindRefusalOfReranker(PlacementDraft draft, string grpcAddress)
    {
        var bytes = draft.ListSizes.RerankerBytes + ListSizes.OfReranker(grpcAddress);
        return Fits(draft, bytes, settings => settings.MaxWorkers)
            ? null
            : MessageCode.RerankerListTooLong.With(draft.RerankerCount);
    }

    /// <summary>Returns why a collection cannot be added; null if it can.</summary>
    internal static CodedMessage? FindRefusalOfCollection(PlacementDraft draft, string name)
    {
        var bytes = draft.ListSizes.CollectionBytes + ListSizes.OfCollection(name);
        return Fits(draft, bytes, settings => settings.MaxCollections)
            ? null
            : MessageCode.CollectionListTooLong.With(draft.CollectionCount);
    }

    // Whoever raises the number of entries above its default has clients that accept more, in the same proportion.
    private static bool Fits(PlacementDraft draft, long bytes, Func<ClusterSettings, long> getMaxCount)
    {
        var defaultCount = getMaxCount(ClusterSettings.Default);
        var maxBytes = GrowthBytes * Math.Max(getMaxCount(draft.Settings), defaultCount) / defaultCount;
        return draft.FeatureLevel < Level12.AnswerLimits || bytes <= maxBytes;
    }
}

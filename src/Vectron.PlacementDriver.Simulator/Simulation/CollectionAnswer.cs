using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>What the driver said when it was asked for a collection's status.</summary>
/// <param name="HasAnswered">Whether the driver said if the collection exists.</param>
/// <param name="Status">The collection's status, if the driver returned one.</param>
internal readonly record struct CollectionAnswer(bool HasAnswered, GetCollectionStatusResponse? Status)
{
    /// <summary>Whether the driver said that the collection does not exist.</summary>
    public bool IsDeleted => HasAnswered && Status is null;
}

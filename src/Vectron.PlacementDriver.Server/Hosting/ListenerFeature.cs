namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>A connection feature that identifies the listener that accepted the connection.</summary>
internal sealed record ListenerFeature(ListenerKind ListenerKind);

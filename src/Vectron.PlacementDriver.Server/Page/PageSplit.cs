namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A requested or running split or merge, as the page shows it.</summary>
/// <param name="Collection">The name of its collection.</param>
/// <param name="Text">How far it has come, and what it waits for.</param>
internal sealed record PageSplit(string Collection, string Text);

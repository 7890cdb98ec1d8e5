namespace Vectron.PlacementDriver.Domain.Tests.Properties;

/// <summary>
/// A random event in a cluster. It builds its command from the current state, so that most reports are plausible and
/// some are false.
/// </summary>
internal delegate Command Step(PlacementSnapshot state);

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The least severe level that is logged.</summary>
internal enum LogThreshold
{
    /// <summary>Everything, including the framework's messages.</summary>
    Debug,

    /// <summary>Normal events.</summary>
    Info,

    /// <summary>Problems that may need attention.</summary>
    Warn,

    /// <summary>Failures.</summary>
    Error,
}

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The format of log output.</summary>
internal enum LogFormat
{
    /// <summary>Text on a terminal, JSON otherwise.</summary>
    Auto,

    /// <summary>Human-readable text.</summary>
    Text,

    /// <summary>One compact JSON object per line.</summary>
    Json,
}

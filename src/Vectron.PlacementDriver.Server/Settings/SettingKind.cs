namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>What a setting's value is. It decides which mistakes are looked for.</summary>
internal enum SettingKind
{
    /// <summary>A number, an address, a switch or a choice.</summary>
    Other,

    /// <summary>The path of a file that is read.</summary>
    File,

    /// <summary>The path of a folder, which the node creates if it is missing.</summary>
    Folder,

    /// <summary>A time that people think of in seconds or more.</summary>
    Time,

    /// <summary>A time for which a bare number is taken at its word: a Raft timing, or a first value.</summary>
    Milliseconds,
}

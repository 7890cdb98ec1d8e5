using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Compares locations by zone or by rack. Zone names are unique within a region, rack names within a zone.</summary>
/// <remarks>
/// A Vectron worker without a configured location reports names such as "default-zone". An imported worker has empty
/// names until it registers. In both cases the location is unknown, so a default name equals an empty name from
/// <see cref="Level7.DefaultLocations"/> on.
/// </remarks>
internal sealed class LocationComparer : IComparer<WorkerLocation>
{
    private readonly int featureLevel;
    private readonly bool comparesRacks;

    private LocationComparer(int featureLevel, bool comparesRacks)
    {
        this.featureLevel = featureLevel;
        this.comparesRacks = comparesRacks;
    }

    public static LocationComparer ByZone(int featureLevel) => new(featureLevel, comparesRacks: false);

    public static LocationComparer ByRack(int featureLevel) => new(featureLevel, comparesRacks: true);

    /// <summary>Returns a value that is equal for all locations in one zone.</summary>
    public static (string Region, string Zone) GetZoneKey(WorkerLocation location, int featureLevel) => (
        OmitDefault(location.Region, "default-region", featureLevel),
        OmitDefault(location.Zone, "default-zone", featureLevel));

    /// <summary>Returns a value that tells the racks of one zone apart.</summary>
    public static string GetRackKey(WorkerLocation location, int featureLevel) =>
        OmitDefault(location.Rack, "default-rack", featureLevel);

    public int Compare(WorkerLocation? x, WorkerLocation? y)
    {
        var zoneOrder = CompareZones(x!, y!);
        if (zoneOrder == 0 && comparesRacks)
        {
            return string.CompareOrdinal(GetRackKey(x!, featureLevel), GetRackKey(y!, featureLevel));
        }

        return zoneOrder;
    }

    private int CompareZones(WorkerLocation x, WorkerLocation y)
    {
        var xKey = GetZoneKey(x, featureLevel);
        var yKey = GetZoneKey(y, featureLevel);
        var nameOrder = string.CompareOrdinal(xKey.Zone, yKey.Zone);
        return nameOrder != 0 ? nameOrder : string.CompareOrdinal(xKey.Region, yKey.Region);
    }

    private static string OmitDefault(string name, string defaultName, int featureLevel) =>
        featureLevel >= Level7.DefaultLocations && name == defaultName ? "" : name;
}

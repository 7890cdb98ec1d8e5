using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>Compares locations by zone or by rack. Zone names are unique within a region, rack names within a zone.</summary>
internal sealed class LocationComparer : IComparer<WorkerLocation>
{
    private readonly bool comparesRacks;

    private LocationComparer(bool comparesRacks) => this.comparesRacks = comparesRacks;

    public static LocationComparer ByZone { get; } = new(false);

    public static LocationComparer ByRack { get; } = new(true);

    public int Compare(WorkerLocation? x, WorkerLocation? y)
    {
        var order = string.CompareOrdinal(x!.Zone, y!.Zone);
        order = order != 0 ? order : string.CompareOrdinal(x.Region, y.Region);
        return order != 0 || !comparesRacks ? order : string.CompareOrdinal(x.Rack, y.Rack);
    }
}

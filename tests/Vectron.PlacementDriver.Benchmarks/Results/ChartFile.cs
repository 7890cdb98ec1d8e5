using OxyPlot;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Writes charts as SVG files.</summary>
internal static class ChartFile
{
    private const int Width = 760;
    private const int Height = 420;

    /// <summary>Writes one file per chart into a folder.</summary>
    public static void WriteAll(string folder, IEnumerable<Chart> curves)
    {
        foreach (var curve in curves)
        {
            using var file = File.Create(Path.Combine(folder, curve.Name + ".svg"));
            new SvgExporter { Width = Width, Height = Height }.Export(CreatePlot(curve), file);
        }
    }

    private static PlotModel CreatePlot(Chart curve)
    {
        var model = new PlotModel { Title = curve.Title, Background = OxyColors.White };
        model.Legends.Add(new Legend { LegendPosition = LegendPosition.LeftTop });
        model.Axes.Add(CreateAxis(AxisPosition.Bottom, curve.XTitle, curve.IsLogarithmic));
        model.Axes.Add(CreateAxis(AxisPosition.Left, curve.YTitle, curve.IsLogarithmic));
        foreach (var line in curve.Lines)
        {
            var series = new LineSeries { Title = line.Name, MarkerType = MarkerType.Circle };
            series.Points.AddRange(line.Points.Select(point => new DataPoint(point.X, point.Y)));
            model.Series.Add(series);
        }

        return model;
    }

    private static Axis CreateAxis(AxisPosition position, string title, bool isLogarithmic)
    {
        Axis axis = isLogarithmic ? new LogarithmicAxis() : new LinearAxis { Minimum = 0 };
        axis.Position = position;
        axis.Title = title;
        axis.MajorGridlineStyle = LineStyle.Dot;
        return axis;
    }
}

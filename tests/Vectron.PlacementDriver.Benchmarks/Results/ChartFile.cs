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
    public static void WriteAll(string folder, IEnumerable<Chart> charts)
    {
        foreach (var chart in charts)
        {
            using var file = File.Create(Path.Combine(folder, chart.Name + ".svg"));
            new SvgExporter { Width = Width, Height = Height }.Export(CreatePlot(chart), file);
        }
    }

    private static PlotModel CreatePlot(Chart chart)
    {
        var model = new PlotModel { Title = chart.Title, Background = OxyColors.White };
        model.Legends.Add(new Legend { LegendPosition = LegendPosition.LeftTop });
        model.Axes.Add(CreateAxis(AxisPosition.Bottom, chart.XTitle, chart.IsLogarithmic));
        model.Axes.Add(CreateAxis(AxisPosition.Left, chart.YTitle, chart.IsLogarithmic));
        foreach (var line in chart.Lines)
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

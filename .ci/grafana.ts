// The type that `.ci/lint grafana` requires of each dashboard, made from those of Grafana.
import type { Dashboard, DataQuery, Panel } from '@grafana/schema';
import type { Options as Heatmap } from '@grafana/schema/dist/types/raw/composable/heatmap/panelcfg/x/HeatmapPanelCfg_types.gen.js';
import type { Options as Stat } from '@grafana/schema/dist/types/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen.js';
import type { Options as TimeSeries } from '@grafana/schema/dist/types/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen.js';

/** JSON has the values of enums, not their members. */
type Json<T> = T extends string ? `${T}` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;

/** Grafana has defaults for the options of a panel. */
type Optional<T> = T extends object ? { [K in keyof T]?: Optional<T[K]> } : T;

interface PanelOf<Type, Options> extends Omit<Panel, 'type' | 'options' | 'targets'> {
  type: Type;
  options?: Optional<Options>;
  /** The package has no type for queries to Prometheus. */
  targets: (DataQuery & { expr: string; legendFormat: string })[];
}

export type DashboardFile = Json<
  Omit<Dashboard, 'panels'> & {
    panels: (PanelOf<'heatmap', Heatmap> | PanelOf<'stat', Stat> | PanelOf<'timeseries', TimeSeries>)[];
  }
>;
